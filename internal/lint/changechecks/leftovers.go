package changechecks

import (
	"path"
	"slices"
)

// oneForEachLeftover makes one finding of the losses that a folder would have if something applied
// it. Its reader has to decide only whether that is so, and not even that for an object whose loss
// is reported for a cluster.
func oneForEachLeftover(losses []Finding) []Finding {
	out := make([]Finding, 0, len(losses))
	first := map[string]int{}
	others := map[int][]string{}
	for _, f := range losses {
		d := f.Subject.Deletion()
		if !f.StaysWarning || d == nil || !d.IsOfUnappliedObject() {
			out = append(out, f)
			continue
		}
		if slices.ContainsFunc(losses, func(other Finding) bool {
			return !other.StaysWarning && other.Subject.ID == f.Subject.ID
		}) {
			continue
		}

		folder := path.Dir(f.At.Position.File)
		if at, known := first[folder]; known {
			// Several overlays may build the same object.
			if name := f.Subject.String(); name != out[at].Subject.String() && !slices.Contains(others[at], name) {
				others[at] = append(others[at], name)
			}
			continue
		}

		first[folder], out = len(out), append(out, f)
	}

	for at, names := range others {
		out[at].Fault = out[at].WithNote("the same holds for " + joinNames(names))
	}

	return out
}
