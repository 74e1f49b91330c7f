package kind

import (
	"context"
	"errors"
	"strings"

	utilversion "k8s.io/apimachinery/pkg/util/version"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// withVersionHint explains an error that is typical of an older Harbor, whose own message does not name the cause.
// It appends Harbor's version, if that is known, and a hint such as "a PurgeAuditSchedule needs Harbor 2.13 or later".
// The error is returned unchanged if Harbor is at least the needed version, or if it is not a harborclient.Error.
func withVersionHint(ctx context.Context, harbor *harborclient.Client, err error, needed, hint string) error {
	harborErr, ok := errors.AsType[*harborclient.Error](err)
	if !ok {
		return err
	}

	version := harbor.Version(ctx)
	if isAtLeast(version, needed) {
		return err
	}

	// The copy keeps the error's class, which decides whether the request is retried.
	explained := *harborErr
	if version != "" {
		explained.Message += "; this is Harbor " + version
	}
	explained.Advice = hint
	if harborErr.Advice != "" {
		explained.Advice += "; otherwise " + harborErr.Advice
	}

	return &explained
}

// refusedWith reports whether err is a Harbor error of the given class whose message contains the text.
// Callers use it to recognize the errors that deserve a hint.
func refusedWith(err error, class harborclient.Class, text string) bool {
	harborErr, ok := errors.AsType[*harborclient.Error](err)
	return ok && harborErr.Class == class && strings.Contains(harborErr.Message, text)
}

// isAtLeast reports whether a version that Harbor reports, such as v2.15.2-0a1b2c3d, is known to be minimum or later.
func isAtLeast(reported, minimum string) bool {
	version, err := utilversion.ParseGeneric(reported)
	return err == nil && version.AtLeast(utilversion.MustParseGeneric(minimum))
}
