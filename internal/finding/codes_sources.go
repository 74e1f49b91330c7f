package finding

// PostRenderFailed is a patch that Kustomize cannot apply to what a chart renders.
const PostRenderFailed Code = "PostRenderFailed"
