// Package importer describes a running Harbor as resources that adopt its objects without changing them.
//
// It sends only GET requests. Credentials are left out of the resources: an adopted object keeps what its spec omits.
package importer

import (
	"context"
	"fmt"
	"io"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// The generated HarborConnection and the Secret that it expects.
const (
	ConnectionName = "harbor"
	SecretName     = "harbor-credentials"
	SecretKey      = "password"
	HeadersKey     = "headers"
)

// Options say which Harbor to read and where its resources go.
type Options struct {
	// URL, Username and Password reach Harbor. CABundle holds further trusted CAs in PEM format.
	URL, Username, Password, CABundle string
	// Bearer says that Password is a bearer token.
	Bearer bool
	// Headers are sent with every request, one "Name: value" a line.
	Headers string
	// Namespace is that of the resources; empty leaves it to kubectl or the GitOps controller.
	Namespace string
	// Connection is an existing connection to refer to; nil generates a HarborConnection.
	Connection *v1alpha1.HarborConnectionReference
	// Projects limits the import to these projects and what they refer to; empty imports everything.
	Projects []string
}

// Result is the outcome of an import.
type Result struct {
	// Resources pass admission, and each follows those it refers to.
	Resources []*unstructured.Unstructured
	// Omitted says what could not be read or expressed, and why.
	Omitted []string
	// Warnings are about resources that were imported.
	Warnings []string
}

// Import reads a Harbor. An object that cannot be imported is listed in the result; the error is
// for a Harbor that cannot be read.
func Import(ctx context.Context, options Options) (*Result, error) {
	reviewer, err := rules.NewReviewer()
	if err != nil {
		return nil, err
	}

	b := &builder{options: options, reviewer: reviewer, names: names{}}
	state, err := read(ctx, options)
	if err != nil {
		return nil, err
	}

	b.addConnection(ctx)
	b.offerRegistries(ctx, state.registries)
	b.offerGroups(ctx, state.groups)
	b.addProjects(ctx, state.projects)
	if len(options.Projects) == 0 {
		b.addSystem(ctx, state)
	}
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("import Harbor: %w", err)
	}

	b.Omitted = slices.Concat(state.unread, b.Omitted)
	return &b.Result, nil
}

// WriteYAML writes the resources as one YAML stream.
func (r *Result) WriteYAML(w io.Writer) error {
	for _, u := range r.Resources {
		text, err := yaml.Marshal(u.Object)
		if err == nil {
			_, err = fmt.Fprintf(w, "---\n%s", text)
		}
		if err != nil {
			return fmt.Errorf("write %s %s: %w", u.GetKind(), u.GetName(), err)
		}
	}
	return nil
}

// Log reports the warnings, what was left out, and what remains to do.
func (r *Result) Log(options Options, logf func(format string, args ...any)) {
	for _, line := range r.Warnings {
		logf("warning: %s", line)
	}
	for _, line := range r.Omitted {
		logf("not imported: %s", line)
	}
	logf("resources written: %d, not imported: %d", len(r.Resources), len(r.Omitted))
	if options.Connection == nil {
		logf(
			"the connection reads its password from key %q of Secret %q; create it in the same namespace",
			SecretKey,
			SecretName,
		)
		if options.Headers != "" {
			logf("it reads its headers from key %q of that Secret", HeadersKey)
		}
	}
}
