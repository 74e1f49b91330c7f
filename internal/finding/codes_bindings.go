package finding

// DataDetached is an update that separates a GitLab instance from its keys, repositories, images, databases or buckets.
const DataDetached Code = "DataDetached"
