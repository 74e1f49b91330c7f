package repo

// FileText returns the text of the whole file that a document was read from, nil for one that was built.
func (d *Document) FileText() []byte { return d.text }
