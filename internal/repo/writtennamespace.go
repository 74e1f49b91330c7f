package repo

// WrittenNamespace returns the name that a built Namespace has in its file, and where. The name is
// empty if it is not known.
func (d *Document) WrittenNamespace() (string, Position) {
	if d.Built == nil {
		return "", Position{}
	}
	name, at := d.Built.WrittenNamespace()
	at.File = d.snapshot.DisplayPath(at.File)
	return name, Position(at)
}
