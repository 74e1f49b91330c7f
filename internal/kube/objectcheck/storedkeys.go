package objectcheck

// misspelledFieldKey is the Key of an unknown field that resembles a known one. Stored digests depend on this text.
func misspelledFieldKey(suggestion string) string {
	return "is an unknown field (did you mean " + suggestion + "?)"
}
