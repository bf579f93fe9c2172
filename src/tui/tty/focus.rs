//! Finds out whether a multiplexer keeps changes of the focus from the client.

use crate::model::focus::FocusReports;

/// Behind ssh, only `TERM` tells of a multiplexer, which cannot be asked for its settings.
pub(crate) fn expected_reports(
    variable: impl Fn(&str) -> String,
    run: impl Fn(&str, &[&str]) -> String,
) -> FocusReports {
    let term = variable("TERM");
    let is_complete = if variable("TMUX").is_empty() {
        !term.starts_with("tmux") && !term.starts_with("screen")
    } else {
        run("tmux", &["show-options", "-sv", "focus-events"]).trim() == "on"
    };
    if is_complete {
        FocusReports::Unproven
    } else {
        FocusReports::Incomplete
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_tmux_that_has_focus_events_on_passes_the_focus() {
        for (term, tmux, setting, expected) in [
            ("xterm", "", "", FocusReports::Unproven),
            (
                "tmux-256color",
                "/tmp/tmux,7,0",
                "on\n",
                FocusReports::Unproven,
            ),
            (
                "tmux-256color",
                "/tmp/tmux,7,0",
                "off\n",
                FocusReports::Incomplete,
            ),
            ("screen", "", "on\n", FocusReports::Incomplete),
        ] {
            let variable = |name: &str| if name == "TERM" { term } else { tmux }.to_owned();
            assert_eq!(
                expected_reports(variable, |_, _| setting.to_owned()),
                expected
            );
        }
    }
}
