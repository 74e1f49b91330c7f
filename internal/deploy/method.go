package deploy

// Method is the kind of request with which a tool sends an object to the API server.
type Method int

const (
	// MethodServerSide is server-side apply, which refuses unknown fields and repeated list keys.
	MethodServerSide Method = iota
	// MethodClientSide is client-side apply. It accepts unknown fields and repeated list keys, and copies the object
	// into an annotation.
	MethodClientSide
	// MethodDirect is a create, replace or patch. It accepts unknown fields and repeated list keys.
	MethodDirect
	// MethodUndetermined means that the tool may use any of the other methods.
	MethodUndetermined
)
