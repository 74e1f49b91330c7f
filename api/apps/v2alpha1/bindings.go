package v2alpha1

// ReasonDataDetached says that the values would separate a GitLab from its stored data, and are not applied until that is accepted.
const ReasonDataDetached = "DataDetached"
