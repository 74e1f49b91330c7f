package repo

// FileText returns the text of the whole file that a document was read from, nil for one that was built.
func (d *Document) FileText() []byte { return d.text }

// Prefer makes a document win over others of the same name in its cluster. It must not be called
// while the snapshot is being read.
func (r *Snapshot) Prefer(d *Document) {
	if d.referable() {
		r.Cluster(d.Cluster).own.add(d)
	}
}
