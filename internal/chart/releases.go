package chart

// Releases lists the known published versions of a chart, and says whether newer versions may be missing from the list.
type Releases struct {
	// Versions are the versions in the repository's index and on disk, in no particular order.
	Versions []string
	// Unread is true if a repository is configured, but its index has not been read since the program started.
	Unread bool
	// Stale is the reason why the index could not be refreshed for several hours. It is nil otherwise.
	Stale error
}

// Releases returns the versions of a chart that are on disk.
// It skips stand-in charts, which only imitate a published chart and have invented versions.
func (c *Catalogue) Releases(name string) Releases {
	var releases Releases
	for _, stored := range c.charts[name] {
		if !stored.standIn {
			releases.Versions = append(releases.Versions, stored.ref.Version)
		}
	}

	return releases
}
