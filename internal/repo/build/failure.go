package build

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	causeBuildFailed = "build failed"
	causeDeprecated  = "deprecated Kustomize field"
	causeIncomplete  = "needs a part that the build leaves out"
	causePlugin      = "Kustomize plugin"
	causeRemoteFile  = "remote file not available"
	causeVariable    = "variable in a path"

	remedyVariable = "give the cluster its variables in .portcullis.yaml"
)

// NeedsEdit reports whether the remedy for a Skipped.Cause is an edit of the files that are built.
func NeedsEdit(cause string) bool {
	return slices.Contains([]string{causeDeprecated, causeEncrypted, CauseKSOPS, causeStrayFile}, cause)
}

// fail reports a build that failed. That is an error if Kustomize saw all the inputs that a controller does.
// The Flux Kustomizations in its files are built as they stand there.
func (r *run) fail(b kustomized, common Resource, at Position) {
	r.consume(b)
	stop := obstacle{
		reason:    b.err.Error(),
		cause:     causeBuildFailed,
		inputs:    b.inputs,
		ofEnvFile: errors.Is(b.err, errEnvEncoding),
	}
	stop.certain = !errors.Is(b.err, errTooLarge) && !errors.Is(b.err, errInvalid)
	if common.AppliedBy != nil {
		stop.ofEmptyBase = r.hasEmptyBase(b)
		stop.certain = stop.certain || stop.ofEmptyBase
		stop.certain = stop.certain && (!common.AppliedBy.Assumed || common.failsByItself)
	} else {
		stop.certain = stop.certain && common.BuiltBy == b.folders[0].dir &&
			!slices.ContainsFunc(b.folders, r.isTemplate)
	}

	isRefused := stop.certain
	absent := ""
	for _, f := range b.folders {
		absent = cmp.Or(absent, f.absent())
		stop.certain = stop.certain && absent == "" && !f.reordered && len(f.problems) == 0
	}

	isReported := false
	switch where, reason := r.malformed(b); {
	case reason != "":
		at = where
		stop.reason = reason
		stop.certain = isRefused // No part that is left out can cure the file.
		stop.ofEnvFile = false
	case absent != "":
		stop.reason += fmt.Sprintf("; it may need %s, which the build leaves out", absent)
		root := b.folders[0]
		at = Position{File: cmp.Or(root.file, at.File), Line: 1}
		common.BuiltBy = root.dir
		stop.cause = causeIncomplete
	case hasCharts(b.folders) && errors.Is(b.err, errBuild):
		isReported = true // Its charts go through the same build.
	case errors.Is(b.err, errBuild):
		if patch, found := r.repository.cache.failedPatch(b.folders, b.err); found && patch.at().File != "" {
			at = patch.at()
		}
	}

	if isReported {
		r.gap(common.BuiltBy)
	} else {
		r.stopped(at, common.BuiltBy, stop)
	}

	for _, name := range b.inputs {
		for _, inside := range r.inFile[name] {
			if inside.flux != nil {
				k := *inside.flux
				k.unpatched = true
				r.queue = append(r.queue, func() { r.buildFlux(common.Cluster, &k) })
			}
		}
	}
}

// hasEmptyBase reports whether a build fails at an empty kustomization file other than its first,
// which a controller may complete.
func (r *run) hasEmptyBase(b kustomized) bool {
	failed := slices.IndexFunc(b.folders, func(f *folder) bool { return f.err != nil })
	return failed > 0 && b.folders[failed].file != "" && r.isEmpty(b.folders[failed].file)
}

// isTemplate reports whether a kustomization file that cannot be read is one for Jinja or Go templates to fill in.
func (r *run) isTemplate(f *folder) bool {
	source := r.repository.known[f.file]
	return f.err != nil && source != nil &&
		(bytes.Contains(source.text, []byte("{%")) || bytes.Contains(source.text, []byte("{{")))
}

// malformed looks for the causes that Kustomize reports without a file or a line.
func (r *run) malformed(b kustomized) (Position, string) {
	for _, f := range b.folders {
		if f.err != nil && f.file != "" {
			return Position{File: f.file, Line: r.lineOfError(f)}, f.err.Error()
		}
	}

	for _, f := range b.folders {
		for _, name := range slices.Concat(f.entries, f.patchFiles) {
			source := r.repository.known[name]
			if source == nil {
				continue
			}

			for _, root := range source.roots() {
				found := firstMap(root, func(n *nodes.Node) bool { key, _ := badKey(n); return key != nil })
				if found != nil {
					key, reason := badKey(found)
					return Position{source.label, key.Line, key.Column}, reason
				}
				if lacksName(root) && strings.Contains(b.err.Error(), "missing metadata.name") {
					return Position{
							source.label,
							root.Line,
							root.Column,
						}, text(
							root,
							"kind",
						) + " has no metadata.name, which Kustomize needs"
				}
			}
		}
	}

	return Position{}, ""
}

// lacksName reports whether a document is an object without a name. A list needs none.
func lacksName(root *nodes.Node) bool {
	kind := text(root, "kind")
	return kind != "" && !strings.HasSuffix(kind, "List") && text(root, "metadata", "name") == ""
}

// lineOfError returns where a kustomization file has invalid YAML or an unknown field.
func (r *run) lineOfError(f *folder) int {
	if syntax, ok := errors.AsType[*values.SyntaxError](f.err); ok {
		return max(syntax.Line, 1)
	}
	_, field, _ := strings.Cut(strings.TrimSuffix(f.err.Error(), `"`), `unknown field "`)
	for _, root := range r.repository.known[f.file].roots() {
		if key, _, ok := child(firstMap(root, func(n *nodes.Node) bool {
			_, _, ok := child(n, field)
			return ok
		}), field); ok {
			return key.Line
		}
	}
	return 1
}

func badKey(table *nodes.Node) (*nodes.Node, string) {
	seen := map[string]bool{}
	for i := 0; i < len(table.Content); i += 2 {
		key := table.Content[i]
		switch {
		case slices.Contains([]string{"!!int", "!!float", "!!bool"}, key.Tag):
			return key, fmt.Sprintf("Kustomize needs string keys; write %q in quotes", key.Value)
		case key.Tag == "!!str" && seen[key.Value]:
			return key, fmt.Sprintf("Kustomize refuses the duplicate key %q; remove one", key.Value)
		}
		seen[key.Value] = key.Tag == "!!str"
	}
	return nil, ""
}

func (r *run) stopped(at Position, name string, by obstacle) {
	line := Position{File: at.File, Line: at.Line}
	r.repository.files.relabel(&line.File)
	r.result.Suspects[line] = append(r.result.Suspects[line], by.inputs...)
	if by.certain {
		r.problem(Problem{
			File:        at.File,
			Line:        at.Line,
			Name:        name,
			Message:     by.reason,
			OfEnvFile:   by.ofEnvFile,
			OfEmptyBase: by.ofEmptyBase,
			NotServed:   by.notServed,
			Remedy:      by.fix,
		})
		return
	}

	r.skip(Skipped{File: at.File, Line: at.Line, Name: name, Reason: by.reason, Cause: by.cause, Remedy: by.remedy})
}

// gap notes that the build in progress lacks a part.
func (r *run) gap(name string) { r.addGap(Gap{Name: name}) }

func (r *run) addGap(gap Gap) {
	gap.Cluster = r.building.Cluster
	gap.Owner = r.building.Owner
	r.repository.files.relabel(&gap.Name, &gap.File)
	if !r.gaps[gap] {
		r.gaps[gap], r.result.Gaps = true, append(r.result.Gaps, gap)
	}
}

func (r *run) skip(s Skipped) { r.skipPart(s, memo.Digest{}) }

// skipPart is skip for a part of an overlay whose inputs may be known.
func (r *run) skipPart(s Skipped, inputs memo.Digest) {
	gap := Gap{Name: s.Name, Inputs: inputs}
	if inputs != (memo.Digest{}) {
		gap.File = s.File
	}
	r.addGap(gap)
	if !r.skipped[s] {
		r.skipped[s] = true
		r.repository.files.relabel(&s.File, &s.Name, &s.Reason)
		r.result.Skipped = append(r.result.Skipped, s)
	}
}

func (r *run) problem(p Problem) {
	r.gap(p.Name)
	if !r.problems[p] {
		r.problems[p] = true
		r.repository.files.relabel(&p.File, &p.Name, &p.Message)
		r.result.Problems = append(r.result.Problems, p)
	}
}
