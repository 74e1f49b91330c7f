package manifest

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
)

// Stages prints an order as one line for each stage, and a last line for the objects that come later.
// A star marks an object that its stage waits for:
//
//	STAGE: OBJECT AWAITED*; resolves OBJECT; atomic
//	later: OBJECT
func Stages(order deploy.Order) []string {
	lines := make([]string, 0, len(order.Stages)+1)
	for _, stage := range order.Stages {
		line := stage.Name + ": " + joinNames(stage.Objects, stage.Awaits)
		line += "; resolves " + joinNames(stage.Resolved, nil)
		if stage.Atomic {
			line += "; atomic"
		}
		lines = append(lines, line)
	}
	return append(lines, "later: "+joinNames(order.Later, nil))
}

// joinNames lists the names of objects, with a star after each awaited one. isAwaited may be nil.
func joinNames(objects []deploy.Object, isAwaited func(*unstructured.Unstructured) bool) string {
	names := make([]string, len(objects))
	for i, object := range objects {
		names[i] = object.GetName()
		if isAwaited != nil && isAwaited(object.Unstructured) {
			names[i] += "*"
		}
	}
	return strings.Join(names, " ")
}

// Deployed returns an object of a kind such as "apps/v1 Deployment", with annotations in YAML's flow style.
func Deployed(t *testing.T, kind, name, annotations string) deploy.Object {
	t.Helper()
	apiVersion, kind, _ := strings.Cut(kind, " ")
	metadata := "{name: " + name + ", annotations: {" + annotations + "}}"
	text := "apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: " + metadata
	return deploy.Object{Unstructured: Of(t, text)}
}
