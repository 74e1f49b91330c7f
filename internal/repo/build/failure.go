package build

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	nodes "go.yaml.in/yaml/v3"
)

const (
	causeBuildFailed = "build failed"
	causeRemoteFile  = "remote file not available"
	causeVariable    = "variable in a path"

	remedyVariable = "give the cluster its variables in .portcullis.yaml"
)

// fail reports a build that failed. That is an error if a controller applies the folder and Kustomize saw all that the controller does.
// The Flux Kustomizations in its files are built as they stand there.
func (r *run) fail(b kustomized, common Resource, at Position) {
	r.consume(b)
	stop := obstacle{reason: b.err.Error(), cause: causeBuildFailed}
	_, declared := r.objects.declared[common.Cluster]
	stop.certain = (common.AppliedBy != nil && !common.AppliedBy.assumed || declared && common.BuiltBy == b.folders[0].dir) &&
		!errors.Is(b.err, errTooLarge) && !errors.Is(b.err, errInvalid)
	absent := ""
	for _, f := range b.folders {
		absent = cmp.Or(absent, f.absent())
		stop.certain = stop.certain && absent == "" && !f.reordered && len(f.problems) == 0
	}
	if where, reason := r.malformed(b); reason != "" {
		at, stop.reason = where, reason
	} else if absent != "" {
		stop.reason += fmt.Sprintf("; it may need %s, which the build leaves out", absent)
	}
	r.stopped(at, common.BuiltBy, stop)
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

// malformed looks for the causes that Kustomize reports without a file or a line.
func (r *run) malformed(b kustomized) (Position, string) {
	for _, f := range b.folders {
		for _, name := range slices.Concat(f.entries, f.patchFiles) {
			source := r.repository.known[name]
			if source == nil {
				continue
			}
			for _, root := range source.roots {
				if found := firstMap(root, func(n *nodes.Node) bool { key, _ := badKey(n); return key != nil }); found != nil {
					key, reason := badKey(found)
					return Position{source.label, key.Line, key.Column}, reason
				}
			}
		}
	}
	return Position{}, ""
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
	if by.certain {
		r.problem(Problem{File: at.File, Line: at.Line, Name: name, Message: by.reason})
		return
	}
	r.skip(Skipped{File: at.File, Line: at.Line, Name: name, Reason: by.reason, Cause: by.cause, Remedy: by.remedy})
}

func (r *run) skip(s Skipped) {
	if !r.skipped[s] {
		r.skipped[s] = true
		r.repository.files.relabel(&s.File, &s.Name, &s.Reason)
		r.result.Skipped = append(r.result.Skipped, s)
	}
}

func (r *run) problem(p Problem) {
	if !r.problems[p] {
		r.problems[p] = true
		r.repository.files.relabel(&p.File, &p.Name, &p.Message)
		r.result.Problems = append(r.result.Problems, p)
	}
}
