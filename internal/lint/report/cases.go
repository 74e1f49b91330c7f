package report

import "io"

// Cases prints the results of policy tests.
type Cases struct {
	Out     io.Writer
	summary Summary
}

// Add prints one case, which has passed if it has no problems.
func (c *Cases) Add(file, name string, problems []string) {
	verdict := "ok"
	count := &c.summary.Passed
	if len(problems) > 0 {
		verdict = "FAIL"
		count = &c.summary.Failed
	}
	*count++
	printf(c.Out, "%-5s %s\n", verdict, oneLine(file+": "+name))
	for _, problem := range problems {
		printf(c.Out, "        %s\n", Plain(problem))
	}
}

// Close prints and returns the counts.
func (c *Cases) Close() Summary {
	printf(c.Out, "%d passed, %d failed\n", c.summary.Passed, c.summary.Failed)
	return c.summary
}
