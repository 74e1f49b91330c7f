// Package schema checks effective values against the values.schema.json of a chart and of every enabled subchart, and
// reports each fault at the field the person wrote.
//
// Values in, faults out. The one idea: Helm's verdict is the truth, at a fraction of its cost. What Helm
// computes anew for every check (dependency processing, defaults, compiled schemas) depends on the chart and on very few
// of the values, so it is computed once and shared. A check puts what a person wrote over the defaults, which were checked
// before, and asks the library Helm uses about what changed. Differential tests hold values and verdict to Helm's.
//
// The intended differences: no network and no files (a reference to the public Kubernetes _definitions.json is answered
// by a copy built in, any other outside reference counts as unknown and warns), and a part of a schema that cannot be used
// warns instead of refusing every value.
package schema
