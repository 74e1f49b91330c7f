package connection

import (
	"errors"
	"strings"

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
	case harborErr.Class == harborclient.Unauthorized:
		// The username is not quoted, because it may come from a Secret.
		return message + "; check the username, and the password or token; " +
			"a robot account logs in with its full name, such as robot$ci"
	case harborErr.Class == harborclient.Forbidden && strings.EqualFold(harborErr.Message, "forbidden"):
		// Any other text names its own cause, such as the read-only mode.
		return message + "; give the account the rights that this kind needs (docs/harbor/manage.md#kinds)"
	case harborErr.Class == harborclient.Unavailable && harborErr.FromHarbor():
		return message + "; the failure is inside Harbor: " +
			"check its job service and other components at /api/v2.0/health, and read the log of its core"
	case harborErr.Class == harborclient.Unavailable:
		return message + "; check that Harbor is running, and the connection's baseURL and any ingress or proxy"
	default:
		return message
	}
}
