//! Tests on real systems: init systems, package managers, virtual machines and other processors.

pub mod boards;
mod card;
pub mod disk;
pub mod emulate;
pub mod flash;
pub mod initramfs;
pub mod inits;
pub mod lan;
pub mod lockouts;
pub mod packages;
pub mod packaging;
pub mod reboot;
pub mod reduced;
pub mod rescue;
pub mod selinux;
pub mod ssh;
mod stick;
pub mod tree;
mod versatile;
pub mod vm;
pub mod wireguard;
