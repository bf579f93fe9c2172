//! Gives the terminal back to the shell until `fg`.

use std::io;

use chat_common::private_file::OnDisk;
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, getpgrp, getsid};

use super::Runtime;
use crate::model::event::TuiEvent;
use crate::tty::keyboard::Keyboard;
use crate::tty::terminal::Guard;

impl Runtime {
    /// Handles the key. Like a terminal's Ctrl+Z, it also stops a script that has started the client.
    pub(super) async fn suspend_if_wanted(
        &mut self,
        guard: &Guard,
        keyboard: &Keyboard,
    ) -> io::Result<()> {
        if std::mem::take(&mut self.state.shell.wants_suspend) {
            self.suspend(Pid::from_raw(0), guard, keyboard).await
        } else {
            Ok(())
        }
    }

    /// Stops `target`, which includes this process, and returns when it continues.
    pub(super) async fn suspend(
        &mut self,
        target: Pid,
        guard: &Guard,
        keyboard: &Keyboard,
    ) -> io::Result<()> {
        // A shell with job control gives each job its own process group. Without one, nobody could resume the client.
        if self.config.confinement.is_ssh() || getsid(None) == Ok(getpgrp()) {
            self.state
                .show_flash("cannot suspend: there is no shell to return to");
            self.needs_draw = true;
            return Ok(());
        }
        // A stopped process would keep the lock, and block the other clients.
        if let Some(file) = &mut self.offline_file {
            file.flush(&mut self.state).await;
        }
        // The editor restores the terminal itself.
        if self.editor.is_running() {
            return Ok(kill(target, Signal::SIGSTOP)?);
        }
        self.assume_focus(false);
        self.save_drafts(OnDisk::Now);
        keyboard.lend();
        guard.lend()?;
        kill(target, Signal::SIGSTOP)?;
        self.resume(guard, keyboard)
    }

    /// Takes the terminal and the keyboard back from the shell or an editor.
    pub(super) fn resume(&mut self, guard: &Guard, keyboard: &Keyboard) -> io::Result<()> {
        self.take_terminal_again(guard)?;
        keyboard.take_again();
        self.state.window.title.clear();
        self.assume_focus(true);
        Ok(())
    }

    /// Notes that the client hands the terminal to another program, or gets it back. That is no report of the terminal.
    pub(super) fn assume_focus(&mut self, on: bool) {
        let focus_reports = self.state.window.focus_reports;
        self.handle_event(TuiEvent::Focus(on));
        self.state.window.focus_reports = focus_reports;
    }
}
