package kind

import (
	"context"
	"errors"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// withVersionHint explains an error that is typical of an older Harbor, whose own message does not name the cause.
// It appends Harbor's version, if that is known, and a hint such as "a PurgeAuditSchedule needs Harbor 2.13 or later".
// An error that is not a harborclient.Error is returned unchanged.
func withVersionHint(ctx context.Context, harbor *harborclient.Client, err error, hint string) error {
	harborErr, ok := errors.AsType[*harborclient.Error](err)
	if !ok {
		return err
	}

	// The copy keeps the error's class, which decides whether the request is retried.
	explained := *harborErr
	if version := harbor.Version(ctx); version != "" {
		explained.Message += "; this is Harbor " + version
	}
	explained.Message += "; " + hint

	return &explained
}

// refusedWith reports whether err is a Harbor error of the given class whose message contains the text.
// Callers use it to recognize the errors that deserve a hint.
func refusedWith(err error, class harborclient.Class, text string) bool {
	harborErr, ok := errors.AsType[*harborclient.Error](err)
	return ok && harborErr.Class == class && strings.Contains(harborErr.Message, text)
}
