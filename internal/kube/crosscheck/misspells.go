package crosscheck

// Misspells reports whether a name is another one with one wrong letter, and not the next of a series such as db-1 and db-2.
func Misspells(name, other string) bool { return newName(name).misspells(newName(other), 1) }
