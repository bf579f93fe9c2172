//! A node whose disk a test can hang or make read-only. It needs a C compiler, but no root.

use std::path::PathBuf;
use std::process::Command;

use crate::support::programs::{RunningProgram, Workspace};

pub struct SickDisk(PathBuf);

impl SickDisk {
    /// Starts a node as [`Workspace::node`] does.
    pub fn node(space: &Workspace, name: &str, more: &[&str]) -> (RunningProgram, SickDisk) {
        let library = space.path(&format!("{name}.so"));
        let fault = space.path(&format!("{name}.fault"));
        let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/it/support/sick_disk.c");
        let mut compiler = Command::new("cc");
        compiler
            .args(["-shared", "-fPIC", source, "-o"])
            .arg(&library);
        assert!(compiler.status().unwrap().success());
        let mut node = space.node_command(name, more);
        node.env("LD_PRELOAD", library).env("DISK_FAULT", &fault);
        (RunningProgram::new(&mut node), SickDisk(fault))
    }

    pub fn hang(&self) {
        std::fs::write(&self.0, "hung").unwrap();
    }

    pub fn make_read_only(&self) {
        std::fs::write(&self.0, "read-only").unwrap();
    }

    pub fn heal(&self) {
        std::fs::write(&self.0, "").unwrap();
    }
}
