// Package fluxchecks has the checks that follow from the rules of Flux's controllers. Package checks lists them.
package fluxchecks
