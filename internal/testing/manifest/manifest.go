// Package manifest builds objects for table tests.
package manifest

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Of returns the object whose fields a text lists in YAML's flow style, without the outer braces.
func Of(tb testing.TB, fields string) *unstructured.Unstructured {
	tb.Helper()
	content, err := values.Decode([]byte("{" + fields + "}"))
	if err != nil {
		tb.Fatalf("%s: %v", fields, err)
	}
	return &unstructured.Unstructured{Object: content}
}

// Annotated returns the fields of an object with some annotations.
func Annotated(annotations string) string { return "metadata: {annotations: {" + annotations + "}}" }
