package gitops

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"helm.sh/helm/v4/pkg/strvals"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// HelmCommand is a "helm upgrade" whose files have been read.
type HelmCommand struct {
	// Resource is of helm.KindRelease.
	Resource *unstructured.Unstructured
	Chart    Source
	// Files are the values files, the lowest first.
	Files []chart.File
	Set   SetFlags
	// ReadFile returns the content of a file that --set-file names.
	ReadFile func(name string) ([]byte, error)
	// Reused are the values files of the running release, if the upgrade keeps its values below the new ones.
	Reused      []chart.File
	SkipsSchema bool
	// IsSecret, which may be nil, reports whether the content of a file that --set-file names is secret.
	IsSecret func(name string) bool
	// SecretFiles names the values files whose values are secret, except for those at the Public paths.
	SecretFiles []string
	Public      []values.Path
}

// SetFlags are the arguments of --set-json, --set, --set-string, --set-file and --set-literal. Helm
// applies them in this order.
type SetFlags struct{ JSON, Plain, String, File, Literal []string }

// IsEmpty reports whether no flag was given.
func (s SetFlags) IsEmpty() bool {
	return len(s.JSON)+len(s.Plain)+len(s.String)+len(s.File)+len(s.Literal) == 0
}

// Release returns the release that the command installs. The error is about an argument that Helm cannot parse.
func (c HelmCommand) Release() (Release, error) {
	var own, reused layers
	c.addValuesFiles(&own, c.Files)
	if err := c.addSetFlags(&own); err != nil {
		return Release{}, err
	}

	c.addValuesFiles(&reused, c.Reused) // The check of the running release reports a file that cannot be read.
	old := values.Merge(reused.list...)
	for _, leaf := range values.Merge(own.list...).Leaves() {
		if leaf.Value == nil &&
			old.SetAnywhere(leaf.Path) { // Helm then keeps the old value or takes the default, depending on the flag.
			return Release{}, fmt.Errorf(
				"%s: a null that removes a reused value cannot be checked; pass all values instead of reusing them",
				leaf.Path,
			)
		}
	}

	return Release{
		Key:         object.ReleaseKey{Name: c.Resource.GetName(), Namespace: c.Resource.GetNamespace()},
		Chart:       c.Chart,
		Applier:     chartcheck.HelmCommand,
		SkipsSchema: c.SkipsSchema,
		SecretFiles: c.SecretFiles,
		Fields:      chartcheck.Fields{Spec: "values", Chart: "chart"},
		Resource:    c.Resource,
		written:     sync.OnceValue(c.Chart.written),
		layers: func(*chart.Chart, *Cache) layers {
			out := own
			out.list = slices.Concat(reused.list, own.list)
			out.faults = slices.Clone(own.faults)
			return out
		},
	}, nil
}

// PublicPaths returns the paths at which the command sets a value that is not secret, and whether
// any of its inputs is secret.
func (c HelmCommand) PublicPaths() (public []values.Path, hasSecrets bool) {
	var own layers
	c.addValuesFiles(&own, c.Files)
	_ = c.addSetFlags(&own) // Release reports the error.
	leaves := values.Merge(own.list...).Leaves()
	for _, leaf := range leaves {
		if !leaf.Origin.Sensitive {
			public = append(public, leaf.Path)
		}
	}
	return public, len(c.SecretFiles) > 0 || len(public) < len(leaves)
}

func (c HelmCommand) addValuesFiles(l *layers, files []chart.File) {
	for _, file := range files {
		tree, err := values.DecodeFile(file.Data)
		if err != nil {
			invalid := chartcheck.Fault(finding.Error, finding.ValuesReferenceInvalid, "", "the file "+problemOf(err))
			invalid.Remedy = remedyInvalidValues
			l.faults = append(l.faults, invalid.At(values.InFile("", file.Name, "")))
			l.lacks("the invalid file")
			continue
		}
		if slices.Contains(c.SecretFiles, file.Name) {
			public := takeLeaves(tree, c.Public)
			l.add(values.ReferenceTree("", file.Name, true, tree))
			tree = public
		}

		l.addText(values.ReferenceTree("", file.Name, false, tree), file.Data)
	}
}

// takeLeaves moves the values at some paths into a tree of their own, unless they are maps.
func takeLeaves(tree map[string]any, paths []values.Path) map[string]any {
	taken := map[string]any{}
	for _, path := range paths {
		value, found, _ := unstructured.NestedFieldNoCopy(tree, path...)
		if _, isMap := value.(map[string]any); found && !isMap {
			_ = unstructured.SetNestedField(taken, value, path...) // Only maps lie above it.
			unstructured.RemoveNestedField(tree, path...)
		}
	}
	return taken
}

// addSetFlags adds a layer for each argument, so that a finding can name its flag.
func (c HelmCommand) addSetFlags(out *layers) error {
	var unread error
	setFile := func(assignment string, into map[string]any) error {
		return strvals.ParseIntoFile(assignment, into, func(name []rune) (any, error) {
			text, err := c.ReadFile(string(name))
			if err != nil {
				unread = err
			}
			return string(text), err
		})
	}
	asText := values.Typing{FromText: "use --set"}
	for _, flag := range []struct {
		name      string
		arguments []string
		set       func(string, map[string]any) error
		typing    values.Typing
	}{
		{"--set-json", c.Set.JSON, setJSON, values.Typing{}},
		{"--set", c.Set.Plain, strvals.ParseInto, values.Typing{
			ToText:   "use --set-string",
			FromText: "use --set-json",
		}},
		{"--set-string", c.Set.String, strvals.ParseIntoString, asText},
		{"--set-file", c.Set.File, setFile, asText},
		{"--set-literal", c.Set.Literal, strvals.ParseLiteralInto, asText},
	} {
		for i, argument := range flag.arguments {
			secret := flag.name == "--set-file" && c.readsSecret(argument)
			layer, err := out.assigned(flag.name, "", secret, argument, flag.set)
			nesting, tooDeep := errors.AsType[*values.NestingError](err)
			switch {
			case unread != nil:
				return fmt.Errorf("%s: %w", flag.name, unread)
			case tooDeep:
				return fmt.Errorf("%s %w", flag.name, nesting)
			case errors.Is(err, errItems):
				return fmt.Errorf("%s %w", flag.name, err)
			case err != nil: // Helm's message can quote a password.
				return fmt.Errorf(
					`%s number %d is not valid for Helm; write KEY=VALUE, a comma in a value as "\,", and no key below a single value`,
					flag.name,
					i+1,
				)
			}

			if flag.name == "--set-json" && !isJSONObject(argument) {
				out.clearReplaced(flag.name, argument)
			}

			out.add(layer.Typed(flag.typing))
		}
	}

	return nil
}

// readsSecret reports whether an argument of --set-file names a secret file.
func (c HelmCommand) readsSecret(assignment string) (secret bool) {
	_, _ = strvals.ParseFile(assignment, func(name []rune) (any, error) { // addSetFlags reports the error.
		secret = secret || (c.IsSecret != nil && c.IsSecret(string(name)))
		return "", nil
	})
	return secret
}

func isJSONObject(argument string) bool { return strings.HasPrefix(strings.TrimSpace(argument), "{") }

// clearReplaced empties the maps that KEY=JSON replaces. Its layer alone would be merged into them.
func (l *layers) clearReplaced(field, assignment string) {
	before := values.Merge(l.list...)
	after := before.Values()
	_ = strvals.ParseJSON(assignment, after) // It has been parsed before.
	nulls := map[string]any{}
	for _, leaf := range before.Leaves() {
		if _, depth := values.Nearest(after, leaf.Path); depth > 0 && depth < len(leaf.Path) {
			_ = unstructured.SetNestedField(
				nulls,
				nil,
				leaf.Path[:depth]...) // It fails below a map that is cleared already.
		}
	}
	l.add(values.ReferenceTree(field, "", false, nulls))
}

// setJSON takes KEY=JSON, or a whole JSON object.
func setJSON(assignment string, into map[string]any) error {
	var err error
	if isJSONObject(assignment) {
		err = json.Unmarshal([]byte(assignment), &into)
	} else {
		err = strvals.ParseJSON(assignment, into)
	}
	if err != nil {
		return fmt.Errorf("parse JSON: %w", err)
	}
	if values.NestsTooDeep(into) {
		return &values.NestingError{Limit: values.NestingLimit}
	}
	return nil
}

// commandTarget says how "helm upgrade" applies objects. Nothing replaces a variable in them.
func commandTarget(command helm.Command) objectcheck.Target {
	target := objectcheck.Target{Method: deploy.MethodUndetermined, Literal: true, NoPlugins: true}
	if command.NeverServerSide {
		target.Method = deploy.MethodDirect
	} else if command.AlwaysServerSide {
		target.Method = deploy.MethodServerSide
	}
	return target
}
