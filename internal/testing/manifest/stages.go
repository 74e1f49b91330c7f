package manifest

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
)

// Stages prints an order as one line for each stage: its name, its objects, and those that it resolves. Objects that it waits for
// have a star.
func Stages(order deploy.Order) []string {
	names := func(objects []deploy.Object, stage deploy.Stage) string {
		out := make([]string, len(objects))
		for i, o := range objects {
			if out[i] = o.GetName(); stage.Awaits != nil && stage.Awaits(o.Unstructured) {
				out[i] += "*"
			}
		}
		return strings.Join(out, " ")
	}
	lines := make([]string, 0, len(order.Stages)+1)
	for _, stage := range order.Stages {
		line := stage.Name + ": " + names(stage.Objects, stage) + "; resolves " + names(stage.Resolved, deploy.Stage{})
		if stage.Atomic {
			line += "; atomic"
		}
		lines = append(lines, line)
	}
	return append(lines, "later: "+names(order.Later, deploy.Stage{}))
}

// Deployed returns an object of a kind such as "apps/v1 Deployment", with annotations in YAML's flow style.
func Deployed(t *testing.T, kind, name, annotations string) deploy.Object {
	t.Helper()
	apiVersion, kind, _ := strings.Cut(kind, " ")
	text := "apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: {name: " + name + ", annotations: {" + annotations + "}}"
	return deploy.Object{Unstructured: Of(t, text)}
}
