package changechecks

import "path"

// oneForEachLeftover makes one finding of the losses that a folder would have if something applied it. Its reader has to decide only
// whether that is so.
func oneForEachLeftover(losses []Finding) []Finding {
	out := make([]Finding, 0, len(losses))
	first, others := map[string]int{}, map[int][]string{}
	for _, f := range losses {
		d := f.Subject.Deletion()
		if !f.StaysWarning || d == nil || !d.LeftOver() {
			out = append(out, f)
			continue
		}
		folder := path.Dir(f.At.Position.File)
		if at, known := first[folder]; known {
			others[at] = append(others[at], f.Subject.String())
			continue
		}
		first[folder], out = len(out), append(out, f)
	}
	for at, names := range others {
		out[at].Message += "; the same holds for " + listed(names)
	}
	return out
}
