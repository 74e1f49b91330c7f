package deploy

// Apply describes how a tool updates an object that already exists. The checks use it to predict whether a change
// is applied, is refused by the API server, or deletes the object.
type Apply struct {
	// CreateOnly is true if the tool never updates the object.
	CreateOnly bool
	// ServerSide is true if the update may be a server-side apply.
	ServerSide bool
	// OnlyServerSide is true if both the creation and the update certainly use server-side apply.
	OnlyServerSide bool
	// RemovesDefaults is true if the tool removes the server's defaults that conflict with the update.
	RemovesDefaults bool
	// Replace is true if the tool sends the object with a PUT, which is validated like any update.
	Replace bool

	// Force is true if a force option is set for the object. RecreatesRefused and Recreates give its effect.
	Force bool
	// RecreatesRefused is true if the tool deletes and recreates the object when its update is refused.
	RecreatesRefused bool
	// Recreates is true if the tool deletes and recreates the object every time it applies it.
	Recreates bool
	// ForceAnnotation is the annotation that turns on RecreatesRefused for one object, written as "key: value".
	// It is empty if no annotation is recommended.
	ForceAnnotation string

	// OnlyChanged is true if the tool skips an object that equals the live object.
	OnlyChanged bool
	// KeepsIgnored is true if the fields in an Application's ignoreDifferences keep their live values.
	KeepsIgnored bool
}

// KeepsDefaults reports whether the server's defaults may stay and conflict with the update. For example, a
// Deployment's defaulted rollingUpdate makes a change to the strategy Recreate fail.
func (a Apply) KeepsDefaults() bool { return a.ServerSide && !a.RemovesDefaults }
