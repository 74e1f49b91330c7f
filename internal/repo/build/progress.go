package build

// first reports whether this pass meets a build for the first time.
func (r *run) first(key string) bool {
	met := r.done[key]
	r.done[key] = true
	return !met
}

// reach notes that a build includes a folder or file. Variables and patches can lead to one that looked like a root.
func (r *run) reach(name string) {
	if r.finished[name] {
		r.premature[name] = true
	}
}

// consume notes what a build has read and left out. The files of a build that failed are left to the caller.
func (r *run) consume(b kustomized) {
	read := r.result.Consumed
	if b.err != nil {
		read = r.failed
	}

	for _, f := range b.folders {
		r.done[f.dir] = true
		r.reach(f.dir)
		for _, name := range f.reads {
			read[name] = true
			r.reach(name)
		}

		r.result.Opaque = append(r.result.Opaque, f.opaque...)
		for _, name := range f.ignored {
			r.ignored[name] = true
		}

		for _, s := range f.skipped {
			r.skipOrRefuse(b, f, s)
		}

		for _, problem := range f.problems {
			r.problem(problem)
		}
	}
}
