package report

import (
	"io"
)

// Cases prints the results of policy tests as they finish, with an "ok" or "FAIL" line for each test case.
// Call Add for every case, and then Close to print the totals.
type Cases struct {
	// Out receives the report.
	Out io.Writer

	summary Summary
}

// Add counts and prints a test case. The case passes if it has no problems; otherwise they are listed below it.
func (c *Cases) Add(file, name string, problems []string) {
	title := oneLine(file + ": " + name)
	if len(problems) == 0 {
		c.summary.Passed++
		printf(c.Out, "ok    %s\n", title)
		return
	}

	c.summary.Failed++
	printf(c.Out, "FAIL  %s\n", title)
	for _, problem := range problems {
		printf(c.Out, "        %s\n", Plain(problem))
	}
}

// Close prints and returns the numbers of passed and failed cases. It does not close Out.
func (c *Cases) Close() Summary {
	printf(c.Out, "%d passed, %d failed\n", c.summary.Passed, c.summary.Failed)
	return c.summary
}
