"""A VM from its creation to a planned power-down, with the commands of the manual."""
