//! Tests what operators rely on: alarms, metrics, backups, repairs, and the data of earlier releases.

mod backup;
mod health;
mod metrics;
mod practice_restore;
mod releases;
mod repair;
mod stats;
