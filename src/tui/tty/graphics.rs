//! Chooses how to show images. It never asks the terminal, because a late answer would arrive as keys.

use std::process::{Command, Stdio};

use crate::model::files::previews::Graphics;

/// The value of `allow-passthrough`, a space, and the names of the terminal around tmux.
const TMUX_FORMAT: &str = "#{allow-passthrough} #{client_termname} #{client_termtype}";

/// kitty has Unicode placeholders from version 0.28 on.
const KITTY_MINOR_MIN: u32 = 28;

/// The setting `images`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ImageSetting {
    #[default]
    Auto,
    Fixed(Graphics),
}

/// The terminal's support for images, and whether tmux stands in between.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ImageSupport {
    pub graphics: Graphics,
    pub is_in_tmux: bool,
    /// Without it, half blocks have 256 colours.
    pub has_true_colour: bool,
}

impl ImageSetting {
    pub fn parse(text: &str) -> Result<ImageSetting, &'static str> {
        Ok(ImageSetting::Fixed(
            match text.trim().to_lowercase().as_str() {
                "auto" => return Ok(ImageSetting::Auto),
                "kitty" => Graphics::Kitty,
                "iterm2" => Graphics::Iterm2,
                "sixel" => Graphics::Sixel,
                "blocks" => Graphics::Blocks,
                "off" => Graphics::Off,
                _ => return Err("images are auto, kitty, iterm2, sixel, blocks or off"),
            },
        ))
    }
}

impl ImageSupport {
    pub(crate) fn detect(setting: ImageSetting, has_colour: bool) -> ImageSupport {
        let variable = |name: &str| std::env::var(name).unwrap_or_default();
        // Half blocks and placeholders consist of colours.
        let setting = if has_colour {
            setting
        } else {
            ImageSetting::Fixed(Graphics::Off)
        };
        ImageSupport::choose(setting, variable, output_of)
    }

    fn choose(
        setting: ImageSetting,
        variable: impl Fn(&str) -> String,
        run: impl Fn(&str, &[&str]) -> String,
    ) -> ImageSupport {
        let term = variable("TERM");
        let is_set = |name| !variable(name).is_empty();
        let is_in_tmux = is_set("TMUX") || term.starts_with("tmux");
        let is_in_other = is_set("STY") || is_set("ZELLIJ");
        let is_direct = !is_in_tmux && !is_in_other && !term.starts_with("screen");
        let graphics = match setting {
            ImageSetting::Fixed(plain @ (Graphics::Off | Graphics::Blocks)) => plain,
            ImageSetting::Auto | ImageSetting::Fixed(Graphics::Kitty)
                if is_set("TMUX") && !is_in_other =>
            {
                let answer = run("tmux", &["display-message", "-p", TMUX_FORMAT]).to_lowercase();
                let (passthrough, outer) = answer.split_once(' ').unwrap_or_default();
                let is_kitty = setting != ImageSetting::Auto || has_placeholders(outer);
                if is_kitty && ["1", "on", "all"].contains(&passthrough) {
                    Graphics::Kitty
                } else {
                    Graphics::Blocks
                }
            }
            // Behind ssh, the tmux of the other machine cannot be asked.
            ImageSetting::Fixed(Graphics::Kitty) if is_in_tmux && !is_in_other => Graphics::Kitty,
            ImageSetting::Fixed(graphics) if is_direct => graphics,
            ImageSetting::Auto if is_direct && term.contains("kitty") && is_set("KITTY_PID") => {
                if is_old_kitty(&run("kitty", &["--version"])) {
                    Graphics::Blocks
                } else {
                    Graphics::Kitty
                }
            }
            ImageSetting::Auto if is_direct => by_environment(&term, &variable),
            _ => Graphics::Blocks,
        };
        // ssh passes only `TERM` on, and tmux converts colours for its terminal.
        let has_true_colour = ["truecolor", "24bit"].contains(&variable("COLORTERM").as_str())
            || is_in_tmux
            || by_environment(&term, &variable) != Graphics::Blocks;
        ImageSupport {
            graphics,
            is_in_tmux,
            has_true_colour: has_true_colour && !is_set("STY"),
        }
    }
}

fn by_environment(term: &str, variable: &impl Fn(&str) -> String) -> Graphics {
    let is_iterm2 = ["iTerm.app", "WezTerm"].contains(&variable("TERM_PROGRAM").as_str())
        || variable("LC_TERMINAL") == "iTerm2"
        || term == "wezterm";
    let is_sixel = ["foot", "mlterm", "contour"].map(|name| term.starts_with(name));
    if has_placeholders(term) {
        Graphics::Kitty
    } else if is_iterm2 {
        Graphics::Iterm2
    } else if is_sixel.contains(&true) || !variable("KONSOLE_VERSION").is_empty() {
        Graphics::Sixel
    } else {
        Graphics::Blocks
    }
}

/// Other terminals that know kitty's protocol lack its Unicode placeholders.
fn has_placeholders(terminal: &str) -> bool {
    (terminal.contains("kitty") || terminal.contains("ghostty")) && !is_old_kitty(terminal)
}

/// Reads a version as in `kitty 0.26.5` or `kitty(0.26.5)`.
fn is_old_kitty(text: &str) -> bool {
    let version = text.rsplit_once("kitty").unwrap_or_default().1;
    let minor = version.trim_start_matches([' ', '(']).strip_prefix("0.");
    let minor = minor.and_then(|rest| rest.split('.').next()?.parse::<u32>().ok());
    minor.is_some_and(|minor| minor < KITTY_MINOR_MIN)
}

pub(crate) fn output_of(program: &str, arguments: &[&str]) -> String {
    let mut command = Command::new(program);
    let output = command.args(arguments).stdin(Stdio::null()).output();
    let answer = output.map(|output| output.stdout).unwrap_or_default();
    String::from_utf8_lossy(&answer).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_environment_and_tmux_decide_how_images_are_shown() {
        use Graphics::{Blocks, Iterm2, Kitty, Off, Sixel};
        let tmux = "TERM=tmux-256color TMUX=x LC_TERMINAL=iTerm2";
        for (setting, environment, answer, expected) in [
            ("auto", "TERM=xterm-256color", "", Blocks),
            ("auto", "TERM=xterm-kitty", "", Kitty),
            (
                "auto",
                "TERM=xterm-kitty KITTY_PID=1",
                "kitty 0.28.0 by",
                Kitty,
            ),
            (
                "auto",
                "TERM=xterm-kitty KITTY_PID=1",
                "kitty 0.26.5 by",
                Blocks,
            ),
            ("auto", tmux, "on xterm-kitty kitty(0.26.5)", Blocks),
            ("auto", "TERM=xterm-ghostty", "", Kitty),
            ("auto", "TERM=xterm LC_TERMINAL=iTerm2", "", Iterm2),
            ("auto", "TERM=foot", "", Sixel),
            ("auto", "TERM=xterm-kitty ZELLIJ=0", "", Blocks),
            ("auto", "TERM=tmux-256color LC_TERMINAL=iTerm2", "", Blocks),
            ("auto", tmux, "on xterm-kitty kitty(0.39)", Kitty),
            ("auto", tmux, "1 xterm-256color ghostty 1.1", Kitty),
            ("auto", tmux, "off xterm-kitty ", Blocks),
            ("auto", tmux, "on foot ", Blocks),
            ("auto", tmux, "", Blocks),
            ("kitty", tmux, "all xterm ", Kitty),
            ("kitty", tmux, "0 xterm-kitty ", Blocks),
            ("kitty", "TERM=tmux-256color", "", Kitty),
            ("sixel", tmux, "on foot ", Blocks),
            ("sixel", "TERM=xterm", "", Sixel),
            ("off", "TERM=xterm-kitty", "", Off),
        ] {
            let variable = |name: &str| {
                let mut pairs = environment.split(' ').filter_map(|it| it.split_once('='));
                let found = pairs.find(|(known, _)| *known == name);
                found.unwrap_or_default().1.to_owned()
            };
            let parsed = ImageSetting::parse(setting).unwrap();
            let support = ImageSupport::choose(parsed, variable, |_, _| answer.to_owned());
            assert_eq!(
                support.graphics, expected,
                "{setting} {environment} {answer}"
            );
        }
    }
}
