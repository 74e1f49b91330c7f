package deploy

// Apply is how a tool sends an object that exists already to the API server.
type Apply struct {
	// CreateOnly says that the object is never updated.
	CreateOnly bool
	// ServerSide says that the update may be a server-side apply. OnlyServerSide says that it is, as was the creation.
	ServerSide, OnlyServerSide bool
	// RemovesDefaults says that the applier removes the server's defaults that conflict with the update.
	RemovesDefaults bool
	// Replace sends the object with a PUT, which is validated like any update.
	Replace bool
	// Force says that a force setting holds for the object. Its effect is in the next two fields.
	Force bool
	// RecreatesRefused deletes and creates the object if its update is refused. Recreates does so whenever it is sent.
	RecreatesRefused, Recreates bool
	// ForceAnnotation turns RecreatesRefused on for one object, as "key: value". It is empty if no
	// annotation is recommended.
	ForceAnnotation string
	// OnlyChanged says that the object is not sent unless it differs from the live one.
	OnlyChanged bool
	// KeepsIgnored says that the fields which the owner ignores are taken from the live object.
	KeepsIgnored bool
}

// KeepsDefaults reports whether fields that the server has defaulted may stay and conflict with the update.
func (a Apply) KeepsDefaults() bool { return a.ServerSide && !a.RemovesDefaults }
