//! Integration tests with nodes over real TCP. All files form one crate, so that they are linked only once: linking
//! takes most of the build time.

#![allow(clippy::unwrap_used)]

// Each of these folders tests the feature of its name in `src/node/features/`, with the small ones near it.
mod apps; // apps' accounts, bots, incoming and outgoing webhooks
mod files; // uploads, downloads, previews, and copies on other nodes
mod import; // `chat import`, and the move from Slack
mod messages; // sending, resuming, pins, links, retention, erasing
mod notifications; // which messages are pushed, when, and where to
mod paging; // urgent messages, alerts, rotations, heartbeats
mod people; // names, presence, ranks, moderation, a team's settings
mod rooms; // public and private rooms, direct conversations, external members
mod search; // the requests `search` and `find`
mod sign_in; // passwords, codes, devices, keys, single sign-on, the end of access
mod threads; // replies, followed threads
mod unread; // unread counts and mentions

// These folders test the core of the node, which all features use.
mod administration; // the lists and forms of administrators
mod cluster; // replication, faults of nodes, clocks, the engines
mod operations; // alarms, metrics, backups, repairs, the data of earlier releases
mod protocol; // the client port: frames, error codes, limits, TLS

// These folders test the programs around the node.
mod command_line; // the commands for scripts and AI agents, and `chat doctor`
mod entrances; // telnet, IRC, SSH
mod programs; // settings, start, stop, signals
mod terminal; // the terminal client
mod web; // the web bridge

// These folders serve the tests.
mod harness; // tests of the lists of tests, the checks of faults, and the fuzz targets
mod support; // test nodes, clients and other helpers
