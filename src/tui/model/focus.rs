//! Whether the client can believe that its terminal has the focus.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FocusReports {
    /// The terminal has reported no loss of the focus yet. A reported gain proves nothing: tmux sends one whenever
    /// somebody attaches.
    Unproven,
    Proven,
    /// Without `focus-events on`, tmux reports a detach as a loss, but not a change of window.
    Incomplete,
}
