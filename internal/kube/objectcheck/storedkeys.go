package objectcheck

// misspelledFieldKey returns the Problem.Key for an unknown field that resembles the suggested field.
//
// The text is never printed, and must not be reworded. It is hashed into Problem.Identity, which the operator stores
// to recognize errors that it has seen before. With another text, these errors would look new after an upgrade.
func misspelledFieldKey(suggestion string) string {
	return "is an unknown field (did you mean " + suggestion + "?)"
}
