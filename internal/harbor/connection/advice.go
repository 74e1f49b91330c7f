package connection

import (
	"errors"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// describeFailure returns the message of a condition. It adds general advice to an error that has none of its own.
func describeFailure(err error) string {
	message := err.Error()

	harborErr, ok := errors.AsType[*harborclient.Error](err)
	if !ok || harborErr.Advice != "" {
		return message
	}

	switch {
	case harborErr.Class == harborclient.Unavailable && harborErr.FromHarbor():
		return message + "; the failure is inside Harbor: " +
			"check its job service and other components at /api/v2.0/health, and read the log of its core"
	case harborErr.Class == harborclient.Unavailable:
		return message + "; check that Harbor is running, and the connection's baseURL and any ingress or proxy"
	default:
		return message
	}
}
