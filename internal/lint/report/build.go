package report

import (
	"io"
	"reflect"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// BuiltObject is an object that a cluster receives, in the form that "portcullis build" prints.
// Its JSON is a public interface: fields may be added, but never changed.
type BuiltObject struct {
	Cluster string `json:"cluster"`
	// AppliedBy is the Kustomization, HelmRelease, ResourceSet or Application that applies the object, if known.
	AppliedBy *lint.Resource `json:"appliedBy,omitempty"`
	// Release is the name of the Helm release that renders the object.
	Release string `json:"release,omitempty"`
	// Hook describes the hook that the object runs as. It is empty for a regular object.
	Hook   string         `json:"hook,omitempty"`
	Object map[string]any `json:"object"`

	// installsObjects is true for a resource such as a HelmRelease, whose objects are listed separately.
	installsObjects bool
}

// BuiltObjects prepares the objects of a build for printing. It masks their secrets unless showSecrets is set.
func BuiltObjects(built *lint.Built, showSecrets bool) []BuiltObject {
	objects := make([]BuiltObject, len(built.Objects))
	entries := make([]*lint.Entry, len(built.Objects))
	for i, applied := range built.Objects {
		objects[i] = newBuiltObject(applied)
		entries[i] = applied.Source.Entry
	}
	if showSecrets || len(objects) == 0 {
		return objects
	}

	secrets := lint.Secrets(entries...)
	maskerByEntry := map[*lint.Entry]objectMasker{}
	for i, entry := range entries {
		masker, cached := maskerByEntry[entry]
		if !cached {
			masker = newObjectMasker(entry, secrets)
			maskerByEntry[entry] = masker
		}
		masker.mask(&objects[i])
	}

	return objects
}

func newBuiltObject(applied lint.Applied) BuiltObject {
	source := applied.Source
	declaresRelease := !source.Rendered && source.Entry.Release != nil
	isResourceSet := deploy.KindOf(applied.Submitted) == flux.KindResourceSet

	built := BuiltObject{
		Cluster:         applied.Destination,
		Hook:            applied.Hook,
		Object:          applied.Submitted.Object,
		installsObjects: tools.IsGitOpsResource(applied.Submitted) || isResourceSet || declaresRelease,
	}
	if applier := applied.Applier; applier != nil {
		built.AppliedBy = &lint.Resource{
			APIVersion: applier.GetAPIVersion(),
			Kind:       applier.GetKind(),
			Namespace:  applier.GetNamespace(),
			Name:       applier.GetName(),
		}
	}
	if source.Rendered {
		built.Release = source.Entry.Release.Key.Name
	}

	return built
}

// objectMasker masks the secrets in the objects of one release or manifest.
type objectMasker struct {
	redactor values.Redactor
	// hideChecksums is true if the release's values contain a secret, from which a checksum may be computed.
	hideChecksums bool
}

func newObjectMasker(entry *lint.Entry, secrets values.Redactor) objectMasker {
	masker := objectMasker{redactor: secrets.With(lint.SecretValues(entry))}
	if entry.Release != nil {
		original := entry.Release.Effective.Values()
		masked := masker.redactor.Value(nil, nil, original)
		masker.hideChecksums = !reflect.DeepEqual(masked, any(original))
	}
	return masker
}

// mask replaces the secrets in an object, and in the names of its release and of the resource that applies it.
func (m objectMasker) mask(built *BuiltObject) {
	if m.hideChecksums {
		built.Object = diff.WithoutChecksums(built.Object)
	}
	built.Object = m.redactor.Object(built.Object)

	if applier := built.AppliedBy; applier != nil {
		applier.Namespace = m.redactor.Text(applier.Namespace)
		applier.Name = m.redactor.Text(applier.Name)
	}
	if built.Release != "" {
		built.Release = m.redactor.Text(built.Release)
	}
}

// WriteBuiltJSON prints the objects as JSON, with the findings that explain why other objects are missing.
func WriteBuiltJSON(w io.Writer, objects []BuiltObject, findings []Line) error {
	type output struct {
		Objects  []BuiltObject `json:"objects"`
		Findings []Line        `json:"findings"`
	}
	return WriteJSON(w, output{Objects: objects, Findings: findings})
}

// WriteBuilt prints the objects as a stream of YAML documents.
func WriteBuilt(w io.Writer, objects []BuiltObject) error {
	for _, built := range objects {
		printf(w, "---\n")
		if err := built.writeDocument(w); err != nil {
			return err
		}
	}
	return nil
}

// writeDocument prints the object as YAML, below comments that say where and how it is applied.
func (o BuiltObject) writeDocument(w io.Writer) error {
	if o.Cluster != "" {
		printf(w, "# Cluster: %s\n", oneLine(o.Cluster))
	}
	if o.AppliedBy != nil {
		printf(w, "# Applied by: %s\n", oneLine(o.AppliedBy.String()))
	}
	if o.Hook != "" {
		printf(w, "# Runs as: %s\n", oneLine(o.Hook))
	}

	return writeYAML(w, o.Object)
}
