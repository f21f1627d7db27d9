# Nothing but the defaults: three nodes on volumes, with TLS and tokens.
{}
