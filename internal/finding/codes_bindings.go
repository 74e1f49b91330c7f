package finding

// DataDetached is an update that separates a GitLab instance from its keys, repositories, images, databases or buckets.
const DataDetached Code = "DataDetached"

// ServerRemoved is a change that removes a server of a GitLab release while GitLab still uses it.
const ServerRemoved Code = "ServerRemoved"
