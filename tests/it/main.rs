//! Integration tests with nodes over real TCP. All files form one crate, so that they are linked only once: linking
//! takes most of the build time. `support` provides a test node and a client.

#![allow(clippy::unwrap_used)]

#[allow(dead_code)]
mod programs;
#[allow(dead_code)]
mod report_recipes;
mod support;

mod access;
mod accounts;
mod administration;
mod agents;
mod alertmanager;
mod apps_of_people;
mod backup;
mod bots;
mod bridge_link;
mod cli_commands;
mod cli_export;
mod cli_import;
mod cli_send;
mod cli_startup;
mod client_keys;
mod client_port_tls;
mod cluster;
mod cluster_clocks_disks;
mod cluster_faults;
mod cluster_membership;
mod cluster_messages;
mod cluster_rejected_peers;
mod cluster_soft_state;
mod codes_and_passwords;
mod dead_connections;
mod devices_and_apps;
mod direct_messages;
mod doctor;
mod entrances;
mod erasing;
mod error_codes;
mod expiry;
mod faults_checker;
mod faults_room_view;
mod files;
mod former_users;
mod forwarding;
mod frame_fields;
mod fuzz_seeds;
mod health;
mod ignored_tests;
mod irc;
/// The checks that the fault tests use (`tests/faults`). Tests in this crate run them on made-up histories.
#[allow(dead_code)]
#[path = "../faults/judge/mod.rs"]
mod judge;
mod keeping_order;
mod login;
mod long_lists;
mod malformed_input;
mod message_position;
mod messages;
mod metrics;
mod moderation;
mod monitor;
mod moving_from_slack;
mod moving_in;
mod nats;
mod node_failover;
mod node_process;
mod nodes_behind;
mod notify;
mod own_rooms;
mod paused_clock;
mod people_on_several_nodes;
#[allow(dead_code)]
mod people_support;
mod presence;
mod private_room_members;
mod private_rooms;
mod public_url;
mod rate_limits;
mod releases;
mod remote_machine;
mod repair;
mod reserved_names;
mod resume;
mod retention;
mod retired_logs;
mod room_access;
mod rooms;
mod seam;
mod search;
mod settings;
mod shared_name;
mod sick_disk;
mod sighup;
mod sign_on_node;
mod slow_readers;
mod smoke;
mod ssh;
mod ssh_child;
mod ssh_keys_node;
mod startup_shutdown;
mod stats;
mod systemd;
mod team;
mod terminals_through_bridge;
mod text_mode;
mod transcripts;
mod tui;
mod tui_exit;
mod tui_hostile;
#[allow(dead_code)]
mod tui_input;
mod tui_message_selection;
mod tui_persistence;
mod tui_startup;
mod tui_support;
mod tui_team;
mod up_to_date;
mod user_names;
mod web;
mod web_behind_proxy;
mod web_failover;
mod web_hooks;
mod web_http_conformance;
mod web_node_discovery;
mod web_other_names;
mod web_real_proxies;
mod web_request_bodies;
mod web_status_codes;
#[allow(dead_code)]
mod web_support;
mod web_tls;
mod web_websocket;
mod web_websocket_frames;
