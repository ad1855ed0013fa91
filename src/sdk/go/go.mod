module odradek/odradektest

go 1.21
