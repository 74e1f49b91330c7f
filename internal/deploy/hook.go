package deploy

// HookRun says when an object that is a hook is created and deleted.
type HookRun struct {
	// Annotation is the one that makes it a hook. It is empty for any other object.
	Annotation string
	// OnInstall and OnUpdate say that it runs in the first release or sync, and in each later one.
	OnInstall, OnUpdate bool
	// DeletedBefore says that the previous object is deleted before the hook runs, and DeletedAfter
	// that it is deleted once it succeeds.
	DeletedBefore, DeletedAfter bool
}

// PersistsBetweenRuns reports whether the object exists between two releases or syncs.
func (h HookRun) PersistsBetweenRuns() bool { return (h.OnInstall || h.OnUpdate) && !h.DeletedAfter }

// DeletedOnUpdate reports whether each upgrade or sync deletes the object that the previous one left.
func (h HookRun) DeletedOnUpdate() bool { return h.OnUpdate && (h.DeletedBefore || h.DeletedAfter) }
