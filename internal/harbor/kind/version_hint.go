package kind

import (
	"context"
	"errors"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// refusedWith reports whether an error is an answer of Harbor that has a class and contains a text.
func refusedWith(err error, class harborclient.Class, text string) bool {
	refusal, ok := errors.AsType[*harborclient.Error](err)
	return ok && refusal.Class == class && strings.Contains(refusal.Message, text)
}

// withVersionHint adds Harbor's version, if it is known, and a hint to a refusal that is typical of an older Harbor.
func withVersionHint(ctx context.Context, harbor *harborclient.Client, err error, hint string) error {
	refusal, ok := errors.AsType[*harborclient.Error](err)
	if !ok {
		return err
	}

	explained := *refusal
	if version := harbor.Version(ctx); version != "" {
		explained.Message += "; this is Harbor " + version
	}
	explained.Message += "; " + hint

	return &explained
}
