package deploy

// HookRun describes when Helm or Argo CD creates and deletes a hook. It is zero for an object that is not a hook.
type HookRun struct {
	// Annotation is the key that makes the object a hook, such as "helm.sh/hook".
	Annotation string
	// OnInstall is true if the hook runs in the installation, or in the first sync.
	OnInstall bool
	// OnUpdate is true if the hook runs in every upgrade, or in every later sync.
	OnUpdate bool
	// DeletedBefore is true if the object from the previous run is deleted before the hook runs.
	DeletedBefore bool
	// DeletedAfter is true if the object is deleted when the hook has succeeded.
	DeletedAfter bool
}

// PersistsBetweenRuns reports whether the object exists between two releases or syncs.
func (h HookRun) PersistsBetweenRuns() bool { return (h.OnInstall || h.OnUpdate) && !h.DeletedAfter }

// DeletedOnUpdate reports whether every upgrade or sync deletes the object, before or after running it.
func (h HookRun) DeletedOnUpdate() bool { return h.OnUpdate && (h.DeletedBefore || h.DeletedAfter) }
