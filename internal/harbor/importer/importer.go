// Package importer implements "portcullis import harbor". It reads a running Harbor and generates Kubernetes resources
// that adopt its projects, accounts and policies without changing them.
//
// It sends only GET requests. The resources contain no credentials, which is safe because an adopted object keeps
// the values that its spec omits.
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

const (
	// ConnectionName is the name of the generated HarborConnection.
	ConnectionName = "harbor"
	// SecretName is the name of the Secret that the generated connection reads. The user has to create it.
	SecretName = "harbor-credentials"
	// SecretKey is the key of the password or bearer token in that Secret.
	SecretKey = "password"
	// HeadersKey is the key of the additional HTTP headers in that Secret.
	HeadersKey = "headers"
)

// Options select the Harbor to read, and configure the generated resources.
type Options struct {
	// URL is the address of Harbor, such as https://harbor.example.com.
	URL string
	// Username is the account to log in with. It is ignored if Bearer is set.
	Username string
	// Password is the account's password, or a bearer token.
	Password string
	// CABundle holds PEM certificates that are trusted in addition to the system's CAs.
	CABundle string
	// Bearer is true if Password is a bearer token.
	Bearer bool
	// Headers are sent with every request. Each line has the form "Name: value".
	Headers string

	// Namespace is set on the resources. If it is empty, kubectl or the GitOps controller chooses the namespace.
	Namespace string
	// Connection is an existing connection for the resources to use. If it is nil, a HarborConnection is generated.
	Connection *v1alpha1.HarborConnectionReference
	// Projects limits the import to these projects and the objects that they use. Empty imports all of Harbor.
	Projects []string
	// Progress, if not nil, is called after each project is read, with the number of projects. Calls are concurrent.
	Progress func(total int)
}

// Result is the outcome of an import.
type Result struct {
	// Resources have passed the admission checks. Each comes after the resources that it refers to.
	Resources []*unstructured.Unstructured
	// Omitted names the objects that could not be read or expressed as a resource, each with the reason.
	Omitted []string
	// Warnings are about resources that were imported.
	Warnings []string
}

// Import generates the resources for a Harbor. It returns an error if Harbor cannot be read.
// A single object that cannot be imported is listed in Result.Omitted instead.
func Import(ctx context.Context, options Options) (*Result, error) {
	reviewer, err := rules.NewReviewer()
	if err != nil {
		return nil, err
	}

	harbor, err := readSnapshot(ctx, options)
	if err != nil {
		return nil, err
	}

	b := &builder{
		options:   options,
		reviewer:  reviewer,
		usedNames: nameSet{},
		now:       harbor.readAt,
		contents:  map[resourceID]map[string]any{},
	}
	b.addConnection(ctx)
	b.prepareRegistries(ctx, harbor.registries)
	b.prepareGroups(ctx, harbor.groups)
	b.addProjects(ctx, harbor.projects)
	if len(options.Projects) == 0 {
		b.addSystemObjects(ctx, harbor)
	}

	// The builder records errors as omissions, so a cancellation could otherwise pass as a partial import.
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("import Harbor: %w", err)
	}

	b.Omitted = slices.Concat(harbor.readErrors, b.Omitted)
	return &b.Result, nil
}

// WriteYAML writes the resources as one YAML stream.
func (r *Result) WriteYAML(w io.Writer) error {
	for _, resource := range r.Resources {
		document, err := yaml.Marshal(resource.Object)
		if err != nil {
			return fmt.Errorf("write %s %s: %w", resource.GetKind(), resource.GetName(), err)
		}
		if _, err := fmt.Fprintf(w, "---\n%s", document); err != nil {
			return fmt.Errorf("write %s %s: %w", resource.GetKind(), resource.GetName(), err)
		}
	}

	return nil
}

// Log prints the warnings, the omitted objects, a summary, and the Secret that the user still has to create.
func (r *Result) Log(options Options, logf func(format string, args ...any)) {
	for _, warning := range r.Warnings {
		logf("warning: %s", warning)
	}
	for _, omission := range r.Omitted {
		logf("not imported: %s", omission)
	}
	logf("resources written: %d, not imported: %d", len(r.Resources), len(r.Omitted))

	if options.Connection != nil {
		return
	}

	logf("the connection reads its password from key %q of Secret %q; create it in the same namespace",
		SecretKey, SecretName)
	if options.Headers != "" {
		logf("it reads its headers from key %q of that Secret", HeadersKey)
	}
}
