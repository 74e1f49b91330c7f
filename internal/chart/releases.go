package chart

// Releases is what is known of the versions that the publisher of a chart has released.
type Releases struct {
	// Versions are those in the index of the repository and those on disk, in any order.
	Versions []string
	// Unread says that there is a repository, and that its index has not been read since the program started.
	Unread bool
	// Stale says why an index that was read once has not been read for hours. It is nil otherwise.
	Stale error
}

// Releases returns the versions of a chart on disk. Those of stand-ins are invented, and do not count.
func (c *Catalogue) Releases(name string) Releases {
	var out Releases
	for _, s := range c.charts[name] {
		if !s.chart.StandIn {
			out.Versions = append(out.Versions, s.chart.Ref.Version)
		}
	}
	return out
}
